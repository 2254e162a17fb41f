namespace MgrPlatform.Placement.Shell;

/// <summary>The arguments of <c>mgrp guard</c>.</summary>
/// <param name="Change">Empty if the line does not contain the whole change.</param>
/// <param name="Host">The value of <c>--host</c>.</param>
internal sealed record GuardLine(string[] Change, string[] Command, string? Host)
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
        string? host = null;
        while (own.TryDequeue(out var word))
        {
            var parts = word.Split('=', 2);
            if (parts[0] is "-i" or "--in-file" or "--set" or "-h" or "--help")
            {
                return new GuardLine([], command, null);
            }

            if (!Options.Contains(parts[0]))
            {
                if (word is ['-', '-', ..])
                {
                    return new GuardLine([], command, null) { Problem = $"{parts[0]} is not a known option of guard" };
                }

                change.Add(word);
                continue;
            }

            var value = parts.Length == 1 && own.TryDequeue(out var next) ? next : parts[^1];
            if (parts[0] == "--timeout" && !UnknownValue.IsIn(value) && GuardOptions.ParseTimeout(value) is null)
            {
                return new GuardLine([], command, null) { Problem = $"guard refuses the timeout '{value}'" };
            }

            host = parts[0] == "--host" ? value : host;
        }

        // As for preview, a single argument is a whole line.
        return new GuardLine(change is [var line] ? ["sh", "-c", line] : [.. change], command, host);
    }
}
