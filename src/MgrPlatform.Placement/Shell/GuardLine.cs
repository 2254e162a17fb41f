namespace MgrPlatform.Placement.Shell;

/// <summary>The arguments of <c>mgrp guard</c>.</summary>
/// <param name="Change">Empty if the line does not contain the whole change.</param>
/// <param name="Host">The value of <c>--host</c>.</param>
internal sealed record GuardLine(string[] Change, string[] Command, string? Host = null, string? BootIdScript = null)
{
    private static readonly string[] Options =
        [.. GuardOptions.Flags.Select(static flag => $"--{flag.Name}"), .. ConnectionFlags.Spellings];

    /// <summary>Why guard itself would refuse the line.</summary>
    public string? Problem { get; private init; }

    public static GuardLine Parse(string[] arguments)
    {
        var own = new Queue<string>(arguments.TakeWhile(static word => word != "--"));
        string[] command = [.. arguments.Skip(own.Count + 1)];
        List<string> change = [];
        Dictionary<string, string> values = [];
        while (own.TryDequeue(out var word))
        {
            var parts = word.Split('=', 2);
            if (parts[0] is "-i" or "--in-file" or "--set" or "-h" or "--help")
            {
                return new GuardLine([], command);
            }

            if (!Options.Contains(parts[0]))
            {
                if (word is ['-', '-', ..])
                {
                    return new GuardLine([], command) { Problem = $"{parts[0]} is not a known option of guard" };
                }

                change.Add(word);
                continue;
            }

            var value = parts.Length == 1 && own.TryDequeue(out var next) ? next : parts[^1];
            if (parts[0] == "--timeout" && !UnknownValue.IsIn(value) && GuardOptions.ParseTimeout(value) is null)
            {
                return new GuardLine([], command) { Problem = $"guard refuses the timeout '{value}'" };
            }

            values[parts[0]] = value;
        }

        var bootId = values.GetValueOrDefault($"--{GuardOptions.BootId}");
        if (GuardOptions.RefusesBootId(bootId, command))
        {
            return new GuardLine([], command) { Problem = "--boot-id-command needs a value, and a command after '--'" };
        }

        // As for preview, a single argument is a whole line.
        return new GuardLine(change is [var line] ? ["sh", "-c", line] : [.. change], command, values.GetValueOrDefault("--host"), bootId);
    }
}
