// This target is empty. Building it compiles the modules of all three programs side by side.
