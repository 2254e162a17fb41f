using Microsoft.AspNetCore.Connections;

namespace MgrPlatform.Messenger.Transport;

/// <summary>Listens for and opens connections, using Kestrel's connection abstractions.</summary>
public interface ITransport : IConnectionListenerFactory, IConnectionFactory;
