using System.Runtime.InteropServices;
using MgrPlatform.Linux;

namespace MgrPlatform.CephTool;

/// <summary>
/// Turns the first Ctrl-C or SIGTERM into a cancelled token, so that the verb ends cleanly; the second one ends the process.
/// </summary>
public sealed class Interrupt : IDisposable
{
    private readonly CancellationTokenSource _source = new();
    private readonly PosixSignalRegistration[] _registrations;

    /// <param name="isDaemon">SIGHUP does not end it: that is how logrotate speaks to daemons.</param>
    public Interrupt(bool isDaemon = false)
    {
        if (isDaemon)
        {
            // .NET does not handle a signal that the parent ignored, so under nohup a daemon would never reopen its log.
            Signals.RestoreDefault(Signals.HangUp);
        }

        _registrations =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGHUP, isDaemon ? static signal => signal.Cancel = true : OnSignal),
            PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal),
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal),
        ];
    }

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        foreach (var registration in _registrations)
        {
            registration.Dispose();
        }

        _source.Dispose();
    }

    private void OnSignal(PosixSignalContext signal)
    {
        if (!_source.IsCancellationRequested)
        {
            signal.Cancel = true;
            _source.Cancel();
        }
    }
}
