using MgrPlatform.Modules.Control.Guards;

namespace MgrPlatform.Modules.Features.Actions;

/// <summary>One entry of a module's action log.</summary>
/// <param name="Number">Counts the module's actions from 1.</param>
/// <param name="Trigger">What the module was doing: <c>serve</c>, <c>notification osd_map</c> and so on.</param>
/// <param name="Command">See <see cref="ActionText"/>.</param>
/// <param name="Result">One of the constants of this type.</param>
/// <param name="Code">0 or a negative errno value.</param>
/// <param name="Message">Why it failed or was denied; otherwise empty.</param>
internal sealed record ModuleAction(
    long Number, DateTimeOffset Time, string Trigger, string Command, string Result, int Code, string Message)
{
    /// <summary>It was sent, and no result has been recorded.</summary>
    public const string Sent = "sent";

    public const string Succeeded = "ok";
    public const string Failed = "failed";

    /// <summary>It was not sent, because the module is in observe mode.</summary>
    public const string Observed = "observed";

    /// <summary>It was not sent, because the module may not send it.</summary>
    public const string Denied = "denied";
}
