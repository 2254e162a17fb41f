using System.ComponentModel;
using System.Diagnostics;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Cli.Guard;

/// <summary>The operator's command. It shares guard's terminal, and is never killed, because half a change can be worse than all.</summary>
internal sealed class GuardedProcess : IDisposable
{
    private readonly ProcessStartInfo _start;
    private Process? _process;

    /// <summary>The program is looked up now, so that a typo does not fail only after a long wait.</summary>
    public GuardedProcess(string[] words)
    {
        if (ProgramPath.Resolve(words[0]) is not { } path || !ProgramPath.IsExecutable(path))
        {
            throw new CommandLineException($"'{words[0]}' is not an executable program; guard uses no shell, so try -- sh -c 'COMMAND'");
        }

        _start = new ProcessStartInfo(Path.GetFullPath(path), words[1..]);
    }

    public string Name => Path.GetFileName(_start.FileName);

    public IDictionary<string, string?> Environment => _start.Environment;

    public bool HasStarted => _process is not null;

    public string Outcome => _process switch
    {
        null => "The command did not run.",
        { HasExited: false } => $"The command ran, and had not exited yet (process {_process.Id}).",
        _ => $"The command ran, and exited with {_process.ExitCode}.",
    };

    /// <returns>Its exit status.</returns>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            _process = Process.Start(_start)!;
        }
        catch (Win32Exception error)
        {
            var reason = new Win32Exception(error.NativeErrorCode).Message;
            throw new CommandLineException($"cannot start {_start.FileName}: {reason}", ExitCode.Failure);
        }

        await _process.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }

    public void Dispose() => _process?.Dispose();
}
