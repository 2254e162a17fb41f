using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Runs.Runtimes.Sampling;

/// <summary>A runner's result for <c>profile</c>. The module controls the runner, so the result is checked and bounded.</summary>
/// <param name="IsTruncated">The runner stopped early to stay within its limits.</param>
internal sealed record Profile(IReadOnlyList<ProfileSample> Samples, bool IsTruncated)
{
    public const int MaxDepth = 64;
    public const int MaxSamples = 10_000;
    public const int MaxThreads = 500;

    private const int MaxFrames = 100_000;
    private const int MaxTextLength = 200;
    private const double MaxValue = 1e14; // The sum of all samples cannot overflow.

    /// <summary>The runner's reason for stopping early; empty if it gave none.</summary>
    public string Note { get; init; } = "";

    /// <param name="folder">Files in this directory get relative paths.</param>
    /// <param name="mask">Removes secrets, which a module could have put into the name of a thread or function.</param>
    /// <exception cref="FormatException">The message names the member that is wrong.</exception>
    public static Profile Read(JsonElement result, int maxSamples, string folder, Func<string, string> mask)
    {
        if (result.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("the result is not an object");
        }

        var frames = Objects(result, "frames", MaxFrames).ConvertAll(ReadFrame);
        var samples = Objects(result, "samples", maxSamples).Select(ReadSample).Where(static sample => sample.Value > 0);
        return new Profile([.. samples], Flag(result, "truncated", "", fallback: false))
        {
            Note = Clean(Text(result, "note", "", "")),
        };

        string Clean(string text) => ModuleText.Cut(mask(text), MaxTextLength);

        string ReadFrame(JsonElement frame)
        {
            var name = Clean(Text(frame, "name", "frames.", ""));
            var path = Text(frame, "file", "frames.", "");
            var file = Clean(path.StartsWith(folder + '/', StringComparison.Ordinal) ? path[(folder.Length + 1)..] : path);
            var place = Number(frame, "line") is > 0 and var line ? $"{file}:{line}" : file;
            return file.Length == 0 ? name : name.Length == 0 ? place : $"{name} ({place})";
        }

        ProfileSample ReadSample(JsonElement sample) => new(
            [.. List(sample, "stack", "samples.", MaxDepth).Select(FrameAt)],
            Number(sample, "value") ?? 0,
            Clean(Text(sample, "thread", "samples.", "")),
            Number(sample, "objects"));

        string FrameAt(JsonElement index) => Finite(index) is >= 0 and var position && position < frames.Count
            ? frames[(int)position]
            : throw new FormatException("'samples.stack' has an entry that is not the index of a frame");
    }

    /// <summary>One paragraph for each distinct stack, with the threads that have it.</summary>
    public IEnumerable<string> DescribeThreads() =>
        from sample in Samples
        group sample.Thread by string.Join("\n    ", sample.Stack.DefaultIfEmpty("(idle)")) into threads
        let subject = threads.Count() == 1 ? "Thread" : $"{threads.Count()} threads"
        select $"{subject} {ModuleText.Cut(string.Join(", ", threads.Distinct()), MaxTextLength)}:\n    {threads.Key}\n";

    private static long? Number(JsonElement parent, string name) => !TryGet(parent, name, out var value) ? null
        : Finite(value) is >= -MaxValue and <= MaxValue and var number ? (long)number
        : throw new FormatException($"'{name}' is not a number in the allowed range");
}
