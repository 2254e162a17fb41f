namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Something that is held until it is disposed.</summary>
internal sealed class Lease(Action release) : IDisposable
{
    private Action? _release = release;

    public void Dispose() => Interlocked.Exchange(ref _release, null)?.Invoke();
}
