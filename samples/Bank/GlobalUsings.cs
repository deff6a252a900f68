global using Daybook;
global using Daybook.AspNetCore;
global using Daybook.BookKeeper;
global using Daybook.Bookie.Local;
global using Daybook.Core.Serialization;
global using Daybook.Dashboard;
global using Daybook.Embedded;
global using Daybook.Files;
global using Daybook.Hosting;
global using Daybook.Orleans;
global using Daybook.Postgres;
global using Daybook.Projections;
global using Daybook.Terminals;

// Orleans imports its namespace into every file, and has an ErrorCode too.
global using ErrorCode = Daybook.ErrorCode;
