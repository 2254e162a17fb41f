using System.CommandLine;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Apply;

/// <summary><c>mgrp module apply</c>.</summary>
internal sealed class ApplyCommand
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    private readonly Argument<string> _file = new("file") { Description = "A YAML or JSON file, or - for standard input" };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Check the file and print the changes, but make none" };
    private readonly Option<bool> _grant =
        new("--grant") { Description = "Allow packages without a sandbox, and upgrades that request more access" };
    private readonly ConnectionOptions _connection = new(directoryHelp: "Use the sidecar or dev cluster in this directory");

    private readonly Option<string> _format = new Option<string>("--format", "-f")
    {
        Description = "Output format", DefaultValueFactory = static _ => "plain",
    }.AcceptOnlyFromAmong("plain", "json", "json-pretty");

    public static Command Create()
    {
        var subcommand = new ApplyCommand();
        var command = new Command("apply", "Install, upgrade, configure and enable modules as a file describes them")
        {
            subcommand._file, subcommand._dryRun, subcommand._grant, subcommand._format,
        };
        subcommand._connection.AddTo(command);
        command.SetAction(subcommand.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var output = parsed.InvocationConfiguration.Output;
        var format = parsed.GetRequiredValue(_format);
        var isDryRun = parsed.GetValue(_dryRun);
        var report = new ApplyReport(format == "plain" ? output : TextWriter.Null);
        try
        {
            await ApplyAsync(parsed, report, cancellationToken);
        }
        catch (Exception error) when (
            error is ApplyException or CommandLineException or TimeoutException or IOException or UnauthorizedAccessException
                or JsonException)
        {
            report.Problems.Add(error as ApplyException ?? new ApplyException(0, error.Message));
        }

        foreach (var warning in report.Warnings)
        {
            parsed.InvocationConfiguration.Error.WriteLine($"mgrp: warning: {ControlCharacters.Replace(warning)}");
        }

        foreach (var problem in report.Problems.OrderBy(static problem => problem.Line))
        {
            var place = problem.Line > 0 ? $"{parsed.GetValue(_file)}:{problem.Line}: " : "";
            var message = ControlCharacters.ReplaceKeepingLines(problem.Message);
            parsed.InvocationConfiguration.Error.WriteLine($"mgrp: {place}{message}");
        }

        output.WriteLine(format == "plain"
            ? report.Summarize(isDryRun)
            : Encoding.UTF8.GetString(JsonBytes.Write(writer => report.ToJson(isDryRun).WriteTo(writer), format == "json-pretty").Span));
        return report.Problems.Count == 0 ? ExitCode.Success : ExitCode.Failure;
    }

    private async Task ApplyAsync(ParseResult parsed, ApplyReport report, CancellationToken cancellationToken)
    {
        var modules = new ModulesFile(parsed.GetRequiredValue(_file), report.Problems).Read();
        if (report.Problems.Count > 0)
        {
            return;
        }

        await using var connection = await HostConnection.OpenAsync(_connection.ToArguments(parsed), ConnectTimeout, cancellationToken);
        var client = new ModuleClient(connection.SendAsync, cancellationToken);
        await client.RequireSupportAsync();
        var (isDryRun, grants) = (parsed.GetValue(_dryRun), parsed.GetValue(_grant));
        if (!isDryRun)
        {
            // A mistake in the last entry must be found before the first entry is applied.
            var trial = new ApplyReport(TextWriter.Null);
            await new ApplyPass(client, trial, isDryRun: true, grants).RunAsync(modules);
            report.Problems.AddRange(trial.Problems);
        }

        if (report.Problems.Count == 0)
        {
            await new ApplyPass(client, report, isDryRun, grants).RunAsync(modules);
        }
    }
}
