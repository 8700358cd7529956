// Package manual embeds the user manual, which is the Markdown pages in this directory, and serves
// it as HTML with navigation and search. It needs no cluster state, so it works without a quorum.
//
// index.md is the table of contents. A page links to other pages by file name, so that its links
// work in the repository, in the package and on a node. Messages link to /manual/PAGE#ANCHOR.
package manual
