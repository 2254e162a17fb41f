namespace MgrPlatform.Modules.Data.Findings;

/// <summary>One of a command's findings. Each text is one printable line, and is empty if the module has omitted it.</summary>
internal sealed partial record Finding
{
    public string Statement => Subject.Length > 0 ? $"{Subject}: {Text}" : Text;

    private Finding Validate(FindingsReader reader)
    {
        if (Text.Length == 0)
        {
            throw reader.Invalid("text", "is missing");
        }

        if (Args.Keys.FirstOrDefault(FindingsPage.HasColumn) is { } reserved)
        {
            throw reader.Invalid("args", $"has the reserved name '{reserved}'");
        }

        // With '?' it would be another command. A line break may come from a name in the cluster, so it cannot be kept either.
        var fix = reader.RawText("fix").TrimEnd('\r', '\n');

        // The exception is a break after '&&' outside quotes and comments, where the shell continues the same command line.
        var isPlain = !fix.AsSpan().ContainsAny('\'', '"') && !fix.AsSpan(0, fix.LastIndexOf('\n') + 1).Contains('#');
        var expected = isPlain ? fix.Replace(" &&\n", " &&?", StringComparison.Ordinal) : fix;
        return Fix.StartsWith(expected, StringComparison.Ordinal)
            ? this with { Fix = fix }
            : this with { Fix = "", Effect = "The fix is withheld, because it contains a line break or another control character." };
    }
}
