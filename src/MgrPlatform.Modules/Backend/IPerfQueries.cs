namespace MgrPlatform.Modules.Backend;

/// <summary>The queries that daemons are asked to answer with their reports. For any thread.</summary>
public interface IPerfQueries
{
    long Add(PerfQuery query);

    void Remove(long id);

    /// <summary>Hands out a query's rows, and begins anew; null when there is no such query.</summary>
    PerfQueryResult? Take(long id);
}
