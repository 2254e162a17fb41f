namespace MgrPlatform.Modules.Data.Backend;

/// <summary>The performance queries whose results daemons include in their reports. Thread-safe.</summary>
public interface IPerfQueries
{
    long Add(PerfQuery query);

    void Remove(long id);

    /// <summary>Returns and resets a query's rows; null when there is no such query.</summary>
    PerfQueryResult? Take(long id);
}
