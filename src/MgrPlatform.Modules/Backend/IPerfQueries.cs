namespace MgrPlatform.Modules.Backend;

/// <summary>The queries that daemons are asked to answer with their reports. For any thread.</summary>
public interface IPerfQueries
{
    long Add(PerfQuery query);

    void Remove(long id);

    /// <summary>Returns and resets a query's rows; null when there is no such query.</summary>
    PerfQueryResult? Take(long id);
}
