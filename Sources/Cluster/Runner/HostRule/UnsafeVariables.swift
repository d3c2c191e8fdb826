/// The environment variables that can make a harmless program run other code.
///
/// No such list is complete; an owner who allows programs knows best which of them run scripts.
enum UnsafeVariables {
    private static let prefixes = ["LD_", "BASH_FUNC_", "DYLD_", "GIT_"]
    private static let names: Set = [
        // The loader, the C library, and where programs are found.
        "GCONV_PATH", "GLIBC_TUNABLES", "LOCPATH", "NLSPATH", "PATH", "TERMINFO",
        // Shells.
        "BASHOPTS", "BASH_ENV", "ENV", "FPATH", "IFS", "PROMPT_COMMAND", "PS4", "SHELLOPTS",
        "ZDOTDIR",
        // Languages.
        "CLASSPATH", "GEM_HOME", "GEM_PATH", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "LUA_CPATH",
        "LUA_INIT", "LUA_PATH", "NODE_OPTIONS", "NODE_PATH", "PERL5DB", "PERL5LIB", "PERL5OPT",
        "PERLLIB", "PHPRC", "PHP_INI_SCAN_DIR", "PYTHONHOME", "PYTHONINSPECT", "PYTHONPATH",
        "PYTHONSTARTUP", "PYTHONUSERBASE", "RUBYLIB", "RUBYOPT", "TCLLIBPATH", "_JAVA_OPTIONS",
        // Programs that start what a variable names.
        "EDITOR", "LESSOPEN", "MANPAGER", "PAGER", "RSYNC_CONNECT_PROG", "RSYNC_RSH", "SSH_ASKPASS",
        "SUDO_ASKPASS", "TAR_OPTIONS", "VISUAL",
        // Libraries that load others.
        "ODBCINI", "ODBCINSTINI", "ODBCSYSINI", "OPENSSL_CONF", "OPENSSL_ENGINES",
        "OPENSSL_MODULES",
    ]

    /// The system's program folders, which only root can write to.
    private static let systemFolders: Set = [
        "/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin",
    ]

    /// Whether the variable is a `PATH` of system folders only, as jobs from a crontab have.
    static func isHarmless(_ name: String, setTo value: String) -> Bool {
        name == "PATH" && !value.isEmpty
            && value.split(separator: ":", omittingEmptySubsequences: false)
                .allSatisfy { systemFolders.contains(String($0)) }
    }

    static func loadsCode(_ name: String) -> Bool {
        names.contains(name) || prefixes.contains { name.hasPrefix($0) }
    }
}
