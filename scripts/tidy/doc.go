// Package tidy enforces the repository rules that the compiler cannot: the import graph,
// determinism of the pure packages, and links. It is a test, so "scripts/test --ci" runs it
// and there is nothing to install. It leaves style to gofmt and the linters, and never modifies
// files.
//
// Start with tidy_test.go, which lists the rules. Each family of rules has its own file, ending
// with samples that prove each rule can fail. tree_test.go and typecheck_test.go load and
// type-check the repository.
//
// To exempt a line, end it with a directive and a reason:
//
//	//tidy:ordered reason   map iteration whose order cannot matter
//	//tidy:ascii reason     a function with Unicode tables whose input is always ASCII
//	//tidy:fixed reason     a random generator in a test that must not get new seeds
//
// An unused directive is an error.
package tidy
