using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>
/// The stored remaps of one job or of <c>hold</c>, oldest first. Each is written before it is sent, so the OSD map decides which of them
/// took effect. The list is split over several keys, because a value is limited to 64 KiB.
/// </summary>
internal sealed class Journal(ModuleHost host, string name)
{
    private const int CurrentFormat = 1;
    private const int MaxPageLength = 32 << 10;
    private const int MaxPages = 128;

    private string Prefix => $"journal/{name}/";

    /// <summary>Whether the oldest remaps were dropped to make room.</summary>
    public bool IsTruncated => PageNumbers() is [> 0, ..];

    public List<Entry> Read() => [.. PageNumbers().SelectMany(ReadPage).Select(Entry.Parse)];

    public async Task AppendAsync(IReadOnlyList<Remap> remaps, CancellationToken cancellationToken)
    {
        if (remaps.Count == 0)
        {
            return;
        }

        var numbers = PageNumbers();
        var first = numbers.LastOrDefault();
        var earlier = numbers.Count > 0 ? ReadPage(first) : [];
        var now = host.Time.GetUtcNow();
        var pages = Paginate(earlier.Concat(remaps.Select(remap => new Entry(remap, now).ToString())));
        await Task.WhenAll(pages.Select(
            (lines, index) => host.Store.SetJsonAsync(KeyOf(first + index), new Page(CurrentFormat, lines), cancellationToken)));
        await RemoveAsync(numbers.Where(number => number < first + pages.Count - MaxPages), cancellationToken);
    }

    public Task ClearAsync(CancellationToken cancellationToken) => RemoveAsync(PageNumbers(), cancellationToken);

    private static List<List<string>> Paginate(IEnumerable<string> lines)
    {
        List<List<string>> pages = [];
        var length = MaxPageLength;
        foreach (var line in lines)
        {
            if (length + line.Length > MaxPageLength)
            {
                pages.Add([]);
                length = 0;
            }

            pages[^1].Add(line);
            length += line.Length;
        }

        return pages;
    }

    private string KeyOf(int page) => Prefix + page.ToString(CultureInfo.InvariantCulture);

    private List<int> PageNumbers() =>
        [.. host.Store.All.Keys.Where(key => key.StartsWith(Prefix, StringComparison.Ordinal)).Select(NumberOf).Order()];

    private int NumberOf(string key) => int.Parse(key.AsSpan(Prefix.Length), CultureInfo.InvariantCulture);

    private List<string> ReadPage(int number) => host.Store.GetJson<Page>(KeyOf(number)) switch
    {
        null => [],
        { Format: CurrentFormat } page => page.Remaps,
        var page => throw new CommandException(ErrorCode.NotSupported, $"the journal has format {page.Format}; upgrade this manager"),
    };

    private Task RemoveAsync(IEnumerable<int> pages, CancellationToken cancellationToken) =>
        Task.WhenAll(pages.Select(page => host.Store.RemoveAsync(KeyOf(page), cancellationToken)));

    /// <summary>Its text is <c>PG FROM TO SECONDS KIND</c>, such as <c>1.2f 3,17,5 4,17,5 1798600000 move</c>.</summary>
    internal sealed record Entry(Remap Remap, DateTimeOffset Time)
    {
        public static Entry Parse(string line)
        {
            var words = line.Split(' ');
            var remap = new Remap(words[0], ParseOsds(words[1]), ParseOsds(words[2])) { IsCancellation = words[4] == "cancel" };
            return new Entry(remap, DateTimeOffset.FromUnixTimeSeconds(long.Parse(words[3], CultureInfo.InvariantCulture)));
        }

        public override string ToString()
        {
            var kind = Remap.IsCancellation ? "cancel" : "move";
            return $"{Remap.Pg} {string.Join(',', Remap.From)} {string.Join(',', Remap.To)} {Time.ToUnixTimeSeconds()} {kind}";
        }

        private static ImmutableArray<int> ParseOsds(string text) =>
            [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(static osd => int.Parse(osd, CultureInfo.InvariantCulture))];
    }

    internal sealed record Page(int Format, List<string> Remaps);
}
