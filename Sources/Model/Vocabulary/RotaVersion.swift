/// The version of all of Rota, as reported by `--version`, the API and the daemons' greetings.
package let rotaVersion = "0.5.0"
