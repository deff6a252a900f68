using Daybook.BookKeeper;
using Daybook.BookKeeper.Store;
using Daybook.Coordination;
using Daybook.Embedded;
using Daybook.Postgres;
using Daybook.Subjects;

namespace Daybook.Cli.Books;

/// <summary>Where a book is. <see cref="AddressSchemes"/> reads it from the words of a command.</summary>
internal abstract record BookAddress
{
    /// <summary>A book whose ledgers and records can be reached.</summary>
    /// <param name="Method">The method of the builder with which an application opens it.</param>
    public abstract record Stored(string Method) : BookAddress
    {
        /// <summary>Chooses the stores there, and creates them if they are missing.</summary>
        public abstract DaybookBuilder Choose();

        /// <summary>Chooses the stores of a book that must exist already.</summary>
        public virtual DaybookBuilder ChooseExisting() => Choose();

        /// <summary>The default key store of a book there, read-only, and its place for messages; null if there is none.</summary>
        public virtual (ISubjectKeyStore Store, string Place)? OpenKeys() => null;
    }

    /// <summary>A book in a folder.</summary>
    /// <param name="Folder">The whole path.</param>
    public sealed record InFolder(string Folder) : Stored("UseEmbedded")
    {
        public override DaybookBuilder Choose() => new DaybookBuilder().UseEmbedded(Folder);

        public override DaybookBuilder ChooseExisting()
        {
            BookFolder.ExpectBookIn(Folder);
            return Choose();
        }

        public override (ISubjectKeyStore Store, string Place)? OpenKeys()
        {
            var file = Path.Combine(Folder, ReadOnlyFolder.KeysFile);
            return (ReadOnlyFolder.OpenKeys(file), $"'{file}'");
        }
    }

    /// <summary>A book in PostgreSQL.</summary>
    public sealed record InPostgres(PostgresAddress Database) : Stored("UsePostgres")
    {
        public override DaybookBuilder Choose() => new DaybookBuilder().UsePostgres(Database.Options);

        public override DaybookBuilder ChooseExisting() => new DaybookBuilder().UsePostgres(Database.Options with { MustExist = true });

        public override (ISubjectKeyStore Store, string Place)? OpenKeys() =>
            (Database.OpenKeys(isReadOnly: true), $"the schema '{Database.Options.KeysSchema}'");
    }

    /// <summary>A book on bookies.</summary>
    /// <param name="Client">How to reach ZooKeeper and the bookies.</param>
    /// <param name="Root">Its node in ZooKeeper.</param>
    public sealed record OnCluster(BookKeeperOptions Client, string Root) : Stored("UseBookKeeper")
    {
        /// <summary>The quorums of new ledgers. By default, the quorums and placement are those that the book there records.</summary>
        public BookKeeperStoreOptions Store { get; init; } = new() { Book = Root, FollowsRecord = true };

        public override DaybookBuilder Choose() => new DaybookBuilder().UseBookKeeper(Client, Store, Root);

        /// <summary>The same place, written with other quorums and racks.</summary>
        public OnCluster With(LedgerReplication replication) => this with
        {
            Client = Client with { Placement = replication.NewPlacement() },
            Store = replication.ApplyTo(Store) with { FollowsRecord = false },
        };

        /// <summary>The book's record of its quorums and racks; null if there is none.</summary>
        public async ValueTask<CoordinationRecord?> ReadReplicationAsync(CancellationToken cancellationToken)
        {
            await using var stores = await Choose().Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
            return await stores.ReadReplicationAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A book that a running process shows.</summary>
    /// <param name="Page">The address of its dashboard, with a slash at its end.</param>
    public sealed record AtNode(Uri Page) : BookAddress;
}
