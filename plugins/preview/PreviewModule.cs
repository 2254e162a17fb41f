using System.Text;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Preview;

/// <summary>Shows the host's assessment of a change. It sends no command to the cluster.</summary>
public sealed class PreviewModule : MgrModule
{
    private const string FailLevels = "unsafe|incomplete|warning";
    private const string FailHelp = "Exit with 125 for this result or a worse one; the default is incomplete";

    [ModuleCommand("preview", Permission = "r", Description = "Show what a command, or a runbook given with -i, would do")]
    public async Task<CommandReply> PreviewAsync(
        CommandContext context,
        [Argument(Description = "A Ceph command, or a step such as 'reboot node-3'; quote it if it has options", Example = "osd out 3")]
        string[]? words = null,
        [Argument(Description = "The host on which the runbook runs, for commands such as 'systemctl stop'")]
        string? host = null,
        [Argument(Description = "NAME=VALUE for a variable or a placeholder in the runbook, such as ID=3")] string[]? set = null,
        [Argument(Description = "Read lines that start with '# ' as commands")] bool prompts = false,
        [Argument(Name = "fail_on", Choices = FailLevels, Description = FailHelp)] string failOn = "incomplete",
        CancellationToken cancellationToken = default)
    {
        var change = new PreviewRequest
        {
            Script = words is { Length: > 0 } ? Join(words) : ReadScript(context.Input),
            Input = words is { Length: > 0 } ? context.Input : default,
            Host = host,
            Variables = ReadVariables(set ?? []),
            Prompts = prompts,
            Rebuilds = true,
            OsdUsage = context.WantsData,
        };
        var assessment = await AssessAsync(change, cancellationToken);
        return assessment.Steps.Count > 0
            ? await ReplyAsync(context, assessment, failOn, cancellationToken)
            : throw new CommandException(ErrorCode.Invalid, "no command given; try 'preview osd out 3' or 'preview -i runbook.sh'");
    }

    [ModuleCommand("preview add-hosts", Permission = "r", Description = "Show what adding hosts like an existing one would do")]
    public async Task<CommandReply> AddHostsAsync(
        CommandContext context,
        [Argument(Range = "1|256", Description = "How many hosts to add", Example = "2")] int count,
        [Argument(Description = "The host to copy, or several with commas, to spread the new ones over their racks", Example = "node-001")]
        string like,
        [Argument(Name = "fail_on", Choices = FailLevels, Description = FailHelp)] string failOn = "incomplete",
        CancellationToken cancellationToken = default)
    {
        var model = await Host.GetPlacementModelAsync(cancellationToken);
        var osds = NewHosts.Describe(model, count, like.Split(','));
        var change = new PreviewRequest { NewOsds = osds, Rebuilds = true, OsdUsage = context.WantsData };
        return await ReplyAsync(context, await AssessAsync(change, cancellationToken), failOn, cancellationToken);
    }

    /// <summary>A single argument is a whole line, which the operator has quoted to get its options past the CLI.</summary>
    private static string Join(string[] words) => words is [var line] ? line : string.Join(' ', words.Select(Quote));

    private static string Quote(string word) =>
        word.Length > 0 && word.All(static letter => char.IsAsciiLetterOrDigit(letter) || "-_.=/:,+~&;".Contains(letter))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string ReadScript(ReadOnlyMemory<byte> input)
    {
        const string NotText =
            "the input is not UTF-8 text; save a runbook as UTF-8, or use 'preview osd setcrushmap -i FILE' for a compiled CRUSH map";
        try
        {
            // Unless the encoding has a byte order mark of its own, the reader swaps it for a lenient one when the file has a mark.
            using var reader = new StreamReader(new MemoryStream(input.ToArray()), new UTF8Encoding(true, throwOnInvalidBytes: true));
            var script = reader.ReadToEnd();
            return script.Contains('\0', StringComparison.Ordinal) ? throw new CommandException(ErrorCode.Invalid, NotText) : script;
        }
        catch (DecoderFallbackException)
        {
            throw new CommandException(ErrorCode.Invalid, NotText);
        }
    }

    private static Dictionary<string, string> ReadVariables(string[] assignments)
    {
        Dictionary<string, string> variables = [];
        foreach (var assignment in assignments)
        {
            if (assignment.Split('=', 2) is not [{ Length: > 0 } name, var value])
            {
                throw new CommandException(ErrorCode.Invalid, $"--set needs NAME=VALUE, and not '{assignment}'");
            }

            variables[name] = value;
        }

        return variables;
    }

    /// <summary>The usage of every OSD is only for the chart, which the console requests in the same format.</summary>
    private static string ToJson(PreviewResult assessment)
    {
        var members = assessment.Json.EnumerateObject().Where(static member => member.Name != "osd_usage");
        return "{" + string.Join(',', members) + "}\n";
    }

    private async Task<PreviewResult> AssessAsync(PreviewRequest change, CancellationToken cancellationToken)
    {
        try
        {
            return await Host.PreviewAsync(change, cancellationToken);
        }
        catch (ModuleCallException error)
        {
            throw new CommandException(error.Errno, error.Message);
        }
    }

    private async Task<CommandReply> ReplyAsync(
        CommandContext context, PreviewResult assessment, string failOn, CancellationToken cancellationToken)
    {
        var source = await Host.GetAsync("data_source", cancellationToken);
        var isEstimated = source?.Root.GetProperty("sizes_estimated").GetBoolean() == true;
        var note = isEstimated ? "The sizes in a report are estimates, so check the result on the cluster or on a snapshot." : "";
        var findings = new AssessmentFindings(assessment, isPlain: !context.WantsData).ToFindings(failOn);
        return CommandReply.Success(context.WantsData ? ToJson(assessment) : "", note) with { Findings = findings };
    }
}
