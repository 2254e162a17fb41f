using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Dev;

/// <summary>An interactive bash with job control, on a pseudo-terminal of 80 columns. <c>"$@"</c> runs mgrp in it.</summary>
internal sealed partial class TerminalShell : IAsyncDisposable
{
    private readonly StringBuilder _output = new();
    private readonly Process _process;
    private readonly Task _reading;
    private int _firstRow;

    public TerminalShell(string folder)
    {
        var info = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"));
        string[] wrapper =
        [
            "-c", "import pty, sys; pty.spawn(sys.argv[1:])",
            "sh", "-c", "stty cols 80 rows 50; PS1='$ ' exec bash --norc --noediting +o history -s \"$@\"", "sh", info.FileName,
        ];
        foreach (var (index, argument) in wrapper.Index())
        {
            info.ArgumentList.Insert(index, argument);
        }

        info.FileName = "python3";
        info.WorkingDirectory = folder;
        info.Environment["TERM"] = "xterm";
        info.Environment["TMPDIR"] = folder;
        info.RedirectStandardInput = info.RedirectStandardOutput = true;
        _process = Process.Start(info)!;
        _reading = ReadAsync();
    }

    /// <summary>Types the keys, and waits until the rows from the cursor's row on match the pattern.</summary>
    public async Task<string> TypeAsync(string keys, string pattern)
    {
        _firstRow = Rows().Length - 1;
        await _process.StandardInput.WriteAsync(keys);
        return await SeeAsync(pattern);
    }

    public Task<string> SeeAsync(string pattern) => Eventually.SeeAsync(
        () => string.Join('\n', Rows()[_firstRow..]),
        screen => Regex.IsMatch(screen, pattern, RegexOptions.Multiline),
        $"the terminal shows {pattern}",
        TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _reading.WaitAsync(Eventually.Limit);
        _process.Dispose();
    }

    /// <summary>Applies the erasures and carriage returns in one row of output.</summary>
    private static string Render(string row) => Escapes().Replace(row.Split("\r\e[K")[^1], "")
        .Split('\r')
        .Aggregate(static (shown, over) => over + shown[Math.Min(over.Length, shown.Length)..]);

    [GeneratedRegex(@"\e(\[[0-9;?]*[A-Za-z]|[=>])")]
    private static partial Regex Escapes();

    private string[] Rows()
    {
        lock (_output)
        {
            return [.. _output.ToString().Split('\n').Select(Render)];
        }
    }

    private async Task ReadAsync()
    {
        var buffer = new char[4096];
        while (await _process.StandardOutput.ReadAsync(buffer) is > 0 and var count)
        {
            lock (_output)
            {
                _output.Append(buffer, 0, count);
            }
        }
    }
}
