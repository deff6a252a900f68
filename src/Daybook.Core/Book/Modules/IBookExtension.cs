using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>What a book calls on its <see cref="ModuleHost{TModule}"/>. It is disposed with the book.</summary>
internal interface IBookExtension : IAsyncDisposable
{
    /// <summary>The commands that it refuses since their handlers kept failing, each with the last failure.</summary>
    IEnumerable<KeyValuePair<string, string>> Quarantined { get; }

    /// <summary>The consumers of the modules that it has when the store opens.</summary>
    DeclaredConsumers FirstConsumers { get; }

    /// <summary>Makes the model that the book begins with.</summary>
    /// <param name="services">The host's container; null when there is none.</param>
    /// <param name="logging">Where to log.</param>
    /// <param name="isAlone">Whether this process owns the book as a whole; otherwise others have to agree.</param>
    /// <exception cref="DaybookException">The book cannot be opened; the message has the reason.</exception>
    BookModel Begin(IServiceProvider? services, ILoggerFactory logging, bool isAlone);

    /// <summary>Has this process serve what the processes of the book have agreed on; where there are several, before each takeover and
    /// when one of them has changed it.</summary>
    /// <param name="storage">The store of the book.</param>
    /// <param name="considers">Only finds out whether this process could serve what is proposed.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">It cannot; the message has the reason. Then it must own no partition.</exception>
    ValueTask AgreeAsync(StoredBook storage, bool considers, CancellationToken cancellationToken);

    /// <summary>Fails if this process could not serve what the processes of a book have agreed on. It writes nothing, and is called while
    /// the store is still being opened.</summary>
    ValueTask CheckAgreedAsync(StoredBook storage, CancellationToken cancellationToken);

    /// <summary>Receives the book before it is started.</summary>
    void Attach(Book book);
}
