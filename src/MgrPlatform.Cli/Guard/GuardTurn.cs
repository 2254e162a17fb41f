using System.Net.Sockets;

namespace MgrPlatform.Cli.Guard;

/// <summary>
/// Makes the guards of one cluster on this host take turns. A guard has the turn while it assesses a sample, and keeps it only if it
/// proceeds, so that a waiting guard does not block the change that it waits for.
/// <para>
/// The locks are names of abstract Unix sockets. Unlike a lock file, they need no directory that all users can write to.
/// </para>
/// </summary>
internal sealed class GuardTurn(Guid fsid, GuardLog log) : IDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    // The second lock is tried only under the first, so it is busy only if another guard has proceeded.
    private Socket? _assessing;
    private Socket? _changing;

    /// <summary>The guards in the command inherit this variable. They take turns among themselves, within this turn.</summary>
    public KeyValuePair<string, string?> Variable => new($"MGRP_GUARD_{fsid:N}", $"{Environment.ProcessId}");

    /// <returns>Whether another guard has been making a change meanwhile.</returns>
    public async Task<bool> TakeAsync(CancellationToken cancellationToken)
    {
        var (subject, sawChange) = (log.Subject, false);
        while (true)
        {
            _assessing = TryLock("assess");
            _changing = _assessing is null ? null : TryLock("change");
            if (_changing is not null)
            {
                log.Subject = subject;
                return sawChange;
            }

            sawChange |= _assessing is not null;
            Release();
            log.Waiting("another guard on this host to finish");
            await Task.Delay(RetryInterval, cancellationToken);
        }
    }

    /// <summary>Keeps the turn until this is disposed.</summary>
    public void Proceed() => _assessing?.Dispose();

    public void Release()
    {
        _changing?.Dispose();
        _assessing?.Dispose();
    }

    public void Dispose() => Release();

    private Socket? TryLock(string purpose)
    {
        var outer = int.TryParse(Environment.GetEnvironmentVariable(Variable.Key), out var process) ? process : 0;
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint($"\0mgrp-guard/{fsid}/{outer}/{purpose}"));
            return socket;
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket.Dispose();
            return null;
        }
    }
}
