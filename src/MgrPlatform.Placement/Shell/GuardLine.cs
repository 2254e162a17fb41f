namespace MgrPlatform.Placement.Shell;

/// <summary>The arguments of <c>mgrp guard</c>.</summary>
/// <param name="Change">Empty if the line does not contain the whole change.</param>
/// <param name="Host">The value of <c>--host</c>.</param>
internal sealed record GuardLine(string[] Change, string[] Command, string? Host)
{
    private static readonly string[] Options =
        ["--timeout", "--host", "-c", "--conf", "--id", "-n", "--name", "-k", "--keyring", "-m", "--mon-host", "--dir"];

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
                change.Add(word);
                continue;
            }

            var value = parts.Length == 1 && own.TryDequeue(out var next) ? next : parts[^1];
            host = parts[0] == "--host" ? value : host;
        }

        // As for preview, a single argument is a whole line.
        return new GuardLine(change is [var line] ? ["sh", "-c", line] : [.. change], command, host);
    }
}
