namespace MgrPlatform.Plugins.Diagnose;

/// <summary>Answers one question about an incident. The module keeps one instance, which concurrent commands share.</summary>
internal interface IAnalysis
{
    /// <summary>The word that selects it, as in <c>diagnose pgs</c>.</summary>
    string Id { get; }

    /// <exception cref="MissingDataException">The analysis is listed as skipped. What it has already added is kept.</exception>
    Task RunAsync(ClusterData cluster, Diagnosis diagnosis);
}
