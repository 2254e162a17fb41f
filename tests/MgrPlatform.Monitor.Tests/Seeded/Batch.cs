namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>
/// Commands that one client pipelines, and at most one concurrent request from another client or an OSD. As text, a history of two
/// batches is <c>osd out 5; osd in 5 | osd.5 boot // osd down 5</c>.
/// </summary>
internal sealed record Batch(string[] Commands, string? Rival)
{
    public static Batch Generate(Workload workload, Random random)
    {
        // With few templates, commands conflict more often, and a later command is less likely to hide a wrong result.
        var templates = random.GetItems(workload.Commands, random.Next(3, 8));
        var commands = Enumerable.Range(0, random.Next(3, 15)).Select(_ => Workload.Generate(templates, random));
        var rivals = workload.Rivals.Length > 0 && random.Next(4) > 0 ? workload.Rivals : workload.Commands;
        return new Batch([.. commands], random.Next(2) == 0 ? Workload.Generate(rivals, random) : null);
    }

    public static Batch[] Parse(string history) =>
    [
        .. from batch in history.Split(" // ")
           let parts = batch.Split(" | ")
           select new Batch(parts[0].Split("; ", StringSplitOptions.RemoveEmptyEntries), parts.ElementAtOrDefault(1)),
    ];

    public static string Format(IEnumerable<Batch> history) => string.Join(" // ", history);

    /// <summary>Removes each batch and request without which the history still fails.</summary>
    public static Batch[] Shrink(Batch[] history, Func<Batch[], bool> fails)
    {
        var original = Format(history);
        for (var index = history.Length - 1; index >= 0; index--)
        {
            TryReplace(index);
        }

        for (var index = history.Length - 1; index >= 0; index--)
        {
            TryReplace(index, history[index] with { Rival = null });
            for (var command = history[index].Commands.Length - 1; command >= 0; command--)
            {
                TryReplace(index, history[index] with { Commands = [.. history[index].Commands.Where((_, at) => at != command)] });
            }
        }

        return Format(history) == original ? history : Shrink(history, fails);

        void TryReplace(int index, params Batch[] replacement)
        {
            Batch[] smaller = [.. history[..index], .. replacement, .. history[(index + 1)..]];
            history = fails(smaller) ? smaller : history;
        }
    }

    public override string ToString() => string.Join("; ", Commands) + (Rival is null ? "" : $" | {Rival}");
}
