package replay

import _ "embed" // the sample

// SamplePath is the path that selects the built-in sample log.
const SamplePath = "sample"

// sample is a fictional help desk log: four agents and a week of tickets.
//
//go:embed sample.csv
var sample string
