using System.Text;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;
using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.Contract;
using MgrPlatform.Placement.Shell;

namespace MgrPlatform.Cli.Guard;

/// <summary>The command line of <c>mgrp guard</c>. Nothing after the first <c>--</c> is interpreted.</summary>
internal sealed class GuardArguments
{
    public const string DefaultTimeout = "30m";

    private const int MaxInputBytes = 8 << 20;

    /// <param name="args">The arguments after <c>guard</c>.</param>
    public GuardArguments(string[] args)
    {
        string[] own = [.. args.TakeWhile(static word => word != "--")];
        Command = [.. args.Skip(own.Length + 1)];
        if (own.Length < args.Length && Command is [] or ["", ..])
        {
            throw new CommandLineException("no command follows '--'");
        }

        if (own.Any(static word => word.Split('=')[0] == "--from"))
        {
            throw new CommandLineException("guard needs a running cluster; for a file, use 'mgrp preview --from'");
        }

        Client = Parse(own);
        if (Client is not { Format: null, OutputFile: null, Watch: null })
        {
            throw new CommandLineException("guard does not take -f, -o or -w; quote a change that has such an option");
        }

        // The short forms ignore options, so a mistyped one would go unnoticed.
        if (Client.Words.FirstOrDefault(static word => word is ['-', '-', ..]) is { } unknown)
        {
            throw new CommandLineException($"unknown option {unknown}; quote a change that has options, as in 'osd purge 3 --force'");
        }

        TimeoutText = Client.ValuesOf("timeout").LastOrDefault(DefaultTimeout);
        Timeout = GuardOptions.ParseTimeout(TimeoutText)
            ?? throw new CommandLineException($"--timeout takes a duration from 1s to 30d, such as 90s, 30m or 12h, not '{TimeoutText}'");
        BootIdScript = Client.ValuesOf(GuardOptions.BootId).LastOrDefault();
        if (GuardOptions.RefusesBootId(BootIdScript, Command))
        {
            throw new CommandLineException("--boot-id-command needs a value, and the command that reboots the host after '--'");
        }
    }

    public CephArguments Client { get; }

    /// <summary>Empty if guard only waits.</summary>
    public string[] Command { get; }

    public string? BootIdScript { get; }

    public TimeSpan Timeout { get; }

    public string TimeoutText { get; }

    /// <summary>As for <c>preview</c>, a single word is a whole line, and <c>-i</c> without words is a script.</summary>
    public AssessmentRequest ReadChange()
    {
        var input = Client.InputFile is { } path ? ReadFile(path) : default;
        var script = Client.Words switch
        {
            [] => ReadScript(input),
            [var line] => line,
            var words => ShellWords.Join(words),
        };
        if (string.IsNullOrWhiteSpace(script))
        {
            throw new CommandLineException("no change given; try 'mgrp guard reboot HOST -- ssh HOST reboot', or see 'mgrp guard --help'");
        }

        return new AssessmentRequest(script)
        {
            Input = Client.Words.IsEmpty ? default : input,
            Host = Client.ValuesOf("host").LastOrDefault(),
            Variables = ReadVariables(),
        };
    }

    private static CephArguments Parse(string[] args)
    {
        try
        {
            return CephArguments.Parse(args, Environment.GetEnvironmentVariable(CephCommandLine.Variable), [.. GuardOptions.Flags]);
        }
        catch (CommandLineException error) when (error.Message.Split(": ", 2) is ["ceph", var message])
        {
            throw new CommandLineException(message.Replace("mgrp ceph", "mgrp guard", StringComparison.Ordinal), error.ExitCode);
        }
    }

    private static ReadOnlyMemory<byte> ReadFile(string path)
    {
        try
        {
            using var file = path == "-" ? Console.OpenStandardInput() : File.OpenRead(path);
            var buffer = new byte[MaxInputBytes + 1];
            var length = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            return length <= MaxInputBytes ? buffer.AsMemory(0, length) : throw new CommandLineException($"{path} is larger than 8 MiB");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandLineException($"cannot read '{path}': {(Directory.Exists(path) ? "it is a directory" : error.Message)}");
        }
    }

    private string ReadScript(ReadOnlyMemory<byte> input)
    {
        try
        {
            // Unless the encoding has a byte order mark of its own, the reader swaps it for a lenient one when the file has a mark.
            using var reader = new StreamReader(new MemoryStream(input.ToArray()), new UTF8Encoding(true, throwOnInvalidBytes: true));
            return reader.ReadToEnd();
        }
        catch (DecoderFallbackException)
        {
            throw new CommandLineException($"'{Client.InputFile}' is not UTF-8 text; save it as UTF-8");
        }
    }

    private Dictionary<string, string> ReadVariables()
    {
        Dictionary<string, string> variables = [];
        foreach (var assignment in Client.ValuesOf("set"))
        {
            if (assignment.Split('=', 2) is not [{ Length: > 0 } name, var value])
            {
                throw new CommandLineException($"--set needs NAME=VALUE, and not '{assignment}'");
            }

            variables[name] = value;
        }

        return variables;
    }
}
