// The version of everything in this package, in one place.

/// The version reported by `--version`, the API and the daemons' greetings.
package let rotaVersion = "0.5.0"
