using System.Diagnostics;

namespace MgrPlatform.PluginSdk.Hosting.Frames;

/// <summary>The bodies that travel next to the parameters and the result of <c>route</c>.</summary>
internal sealed class RouteBodies(MessageBody request)
{
    public MessageBody Request => request;

    /// <summary>When the handler began, as a timestamp of <see cref="Stopwatch"/>.</summary>
    public long Began { get; set; } = Stopwatch.GetTimestamp();

    /// <summary>Null if the result has tables or findings, from which the host renders the body.</summary>
    public MessageBody? Response { get; set; }
}
