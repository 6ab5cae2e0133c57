// The executable that runs scenarios on real servers. Everything is in the module Live.

import Live

LiveCommand.start()
