namespace MgrPlatform.Manager.Basics;

/// <summary>A service that is created on first use, to break a dependency cycle. The first use must not be concurrent.</summary>
internal sealed class Deferred<T>(Func<T> create)
    where T : class
{
    public T Value => field ??= create();
}
