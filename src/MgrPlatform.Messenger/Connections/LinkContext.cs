using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Threading;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Messenger.Connections;

/// <summary>The settings and services that all links of an endpoint share.</summary>
internal sealed record LinkContext(
    MessengerOptions Options, TimeProvider Time, ILogger Logger, GlobalSequence Sequence, SessionRegistry Registry, RunningTasks Tasks)
{
    /// <summary>Rate-limits log lines about protocol errors before authentication.</summary>
    public BurstLimit Strangers { get; } = new(Time);

    /// <summary>Rate-limits log lines about rejected clients.</summary>
    public BurstLimit Denials { get; } = new(Time);

    /// <summary>Rate-limits log lines about authenticated clients that exceed the session limit.</summary>
    public BurstLimit Crowds { get; } = new(Time);

    /// <summary>Rate-limits log lines about protocol errors of authenticated peers.</summary>
    public BurstLimit Breaches { get; } = new(Time);

    /// <summary>Rate-limits log lines about peers that are disconnected for exceeding a limit.</summary>
    public BurstLimit CutOffs { get; } = new(Time);

    /// <summary>Rate-limits log lines about handlers that throw.</summary>
    public BurstLimit Failures { get; } = new(Time);
}
