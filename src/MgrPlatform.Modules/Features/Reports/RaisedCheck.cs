using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Features.Reports;

/// <summary>One of a module's health checks, as the host keeps and stores it.</summary>
/// <param name="Schedules">The schedules that were running when it was set. Only they may be able to set it again.</param>
internal sealed record RaisedCheck(string Code, HealthCheck Check, HealthAdvice? Advice, ImmutableArray<string> Schedules);
