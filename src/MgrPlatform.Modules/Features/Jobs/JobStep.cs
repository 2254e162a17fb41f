using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>The result of one call of a job's step or clean-up.</summary>
/// <param name="Result">One of the constants of this type.</param>
/// <param name="State">Null keeps the job's state. The same applies to <paramref name="Progress"/>.</param>
internal sealed record JobStep(string Result, string Message, JsonElement? State = null, double? Progress = null, TimeSpan After = default)
{
    public const string Next = "next";
    public const string Blocked = "blocked";
    public const string Done = "done";
    public const string Failed = "failed";
    public const string CleanedUp = "cleaned up";

    /// <summary>The call has thrown, crashed or timed out. Unlike after <see cref="Failed"/>, it is retried.</summary>
    public const string Error = "error";

    /// <summary>The module was not called, because it has left observe mode.</summary>
    public const string ModeChanged = "mode changed";

    /// <summary>With the texts of its record, this fits the monitors' default limit of 64 KiB for a key.</summary>
    private const int MaxStateBytes = 48 << 10;
    private const int MaxStateDepth = 32;
    private const int MaxMessageLength = 1000;
    private const double DefaultDelaySeconds = 10;

    /// <summary>Each step is a commit of the monitors.</summary>
    private const double MinDelaySeconds = 1;
    private const double MaxDelaySeconds = 14 * 86400;

    /// <exception cref="FormatException">The module's result is invalid.</exception>
    public static JobStep Read(JsonElement json, Func<string, string> maskSecrets)
    {
        var result = CallParameters.TextOrNull(json, "result");
        if (result is not (Next or Blocked or Done or Failed))
        {
            throw new FormatException("a step must return a JobStep: next, blocked, done or failed");
        }

        var (progress, message) = ReadProgress(json, maskSecrets);
        var seconds = Math.Clamp(ReadNumber(json, "after_s") ?? DefaultDelaySeconds, MinDelaySeconds, MaxDelaySeconds);
        return new JobStep(result, message ?? "", ReadState(json), progress, TimeSpan.FromSeconds(seconds));
    }

    /// <summary>Reads the members that a step's result shares with its reports. One that is missing is null.</summary>
    /// <exception cref="FormatException">One of them is invalid.</exception>
    public static (double? Progress, string? Message) ReadProgress(JsonElement json, Func<string, string> maskSecrets) => (
        ReadNumber(json, "progress") is { } fraction ? Math.Round(Math.Clamp(fraction, 0, 1), 6) : null,
        DeclarationFields.TryGet(json, "message", out _)
            ? ModuleText.Cut(maskSecrets(DeclarationFields.Text(json, "message", "")), MaxMessageLength)
            : null);

    /// <exception cref="FormatException">The state cannot be stored.</exception>
    public static JsonElement? ReadState(JsonElement parent)
    {
        if (!DeclarationFields.TryGet(parent, "state", out var state))
        {
            return null;
        }

        return FindStateProblem(state) is { } problem ? throw new FormatException(problem) : state.Clone();
    }

    public static string? FindStateProblem(JsonElement state)
    {
        using var writer = new Utf8JsonWriter(Stream.Null, new JsonWriterOptions { MaxDepth = MaxStateDepth });
        try
        {
            state.WriteTo(writer);
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException)
        {
            return $"the job's state has invalid Unicode or more than {MaxStateDepth} levels";
        }

        var bytes = writer.BytesCommitted + writer.BytesPending;
        return bytes > MaxStateBytes ? $"the job's state has {bytes} bytes of JSON; the limit is {MaxStateBytes}" : null;
    }

    private static double? ReadNumber(JsonElement json, string name) => DeclarationFields.TryGet(json, name, out var value)
        ? DeclarationFields.Finite(value) ?? throw new FormatException($"'{name}' is not a number")
        : null;
}
