namespace MgrPlatform.PluginSdk.Testing;

/// <summary>A call of a <see cref="Cluster"/>, a command or a handler of the module has failed.</summary>
public sealed class ClusterException : Exception
{
    internal ClusterException(string message, int errno)
        : base(message) => Errno = errno;

    /// <summary>The error number, which is positive.</summary>
    public int Errno { get; }
}
