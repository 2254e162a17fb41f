using MgrPlatform.Linux.Sandbox;

namespace MgrPlatform.Modules.Runs.Sandbox.Kernel;

/// <summary>Which process installs a seccomp filter, which decides how it can recognize the module's own process and connection.</summary>
internal enum FilterMode
{
    /// <summary>The manager, before the process exists. <see cref="CallSupervisor"/> decides what the filter cannot know.</summary>
    Supervised,

    /// <summary>The same on a kernel without user notifications. Such calls are allowed.</summary>
    Unsupervised,

    /// <summary>A forked Python runner, which is already connected and puts its own PID into the filter.</summary>
    SelfInstalled,
}
