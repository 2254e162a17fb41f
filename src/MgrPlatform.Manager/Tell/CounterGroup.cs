using System.Collections.Immutable;

namespace MgrPlatform.Manager.Tell;

/// <summary>The counters of one part of a manager, as they are at a moment.</summary>
/// <param name="Name">Ceph's <c>logger</c>.</param>
internal sealed record CounterGroup(string Name, ImmutableArray<BuiltInCounter> Counters);
