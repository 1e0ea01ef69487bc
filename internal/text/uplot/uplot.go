// Package uplot embeds the uPlot chart library, unmodified, for the HTML report and the web console.
package uplot

import _ "embed"

// Version is the version of the embedded files.
const Version = "1.6.32"

// JS is the library.
//
//go:embed uPlot.iife.min.js
var JS string

// CSS is its style sheet.
//
//go:embed uPlot.min.css
var CSS string

// License is its MIT licence, which must accompany every copy.
//
//go:embed uPlot.LICENSE
var License string
