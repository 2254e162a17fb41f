using MgrPlatform.Commands;

namespace MgrPlatform.Client;

/// <summary>
/// What an operator did wrong or a cluster refused. The message is a sentence that says what to do; no stack trace is needed.
/// </summary>
/// <param name="errno">Ceph's positive error number, which is the exit code of Ceph's CLI.</param>
public sealed class ClientException(int errno, string message, Exception? inner = null) : Exception(message, inner)
{
    public int Errno { get; } = errno;
}
